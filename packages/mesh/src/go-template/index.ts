export { executeTemplate } from './execute.ts';
export { type GoObject, isList, printValue, type TemplateFunction, type TemplateFunctions, type Value } from './values.ts';
