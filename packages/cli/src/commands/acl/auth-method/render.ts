import { type ApiAuthMethod, type AuthMethodSummary, stringifyJson } from '@lictor/sdk';
import { sortMaps } from '../../../text/go-maps.ts';
import { type Field, fieldLines, metaFields, section } from '../shared/output.ts';

const LABEL_WIDTH = 15;

export function renderAuthMethod(method: ApiAuthMethod, showsMeta: boolean): string[] {
  const fields: Field[] = [
    ['Name', method.Name],
    ...summary(method),
    ['MaxTokenTTL', method.MaxTokenTTL || undefined],
    ['TokenLocality', method.TokenLocality || undefined],
    ...metaFields(method, showsMeta),
  ];
  return [...fieldLines(fields, LABEL_WIDTH), 'Config:', stringifyJson(sortMaps(method.Config, true), '  ')];
}

export function renderAuthMethodList(methods: readonly AuthMethodSummary[], showsMeta: boolean): string[] {
  return [...methods.flatMap((method) => section(method.Name, fieldLines([...summary(method), ...metaFields(method, showsMeta)]))), ''];
}

function summary({ Type, DisplayName, Description = '' }: AuthMethodSummary): Field[] {
  return [
    ['Type', Type],
    ['DisplayName', DisplayName || undefined],
    ['Description', Description],
  ];
}
