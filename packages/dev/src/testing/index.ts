// The tests outside this package import these.
export { SHOP, shopFiles } from '../demo/shop.ts';
export { type DevPlan, planProject, portPurposes } from '../plan.ts';
export { EXAMPLE_PROJECT } from '../project-file.ts';
export { type DevProject, readProject } from '../project.ts';
