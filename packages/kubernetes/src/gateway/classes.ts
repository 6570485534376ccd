import { GROUP, releaseLabels } from '../common/names.ts';
import type { Settings } from '../common/settings.ts';
import { Problem } from './conditions.ts';
import type { ClassParameters } from './consul-objects.ts';
import type { Gateway, GatewayClass } from './objects.ts';
import { describeKind, describeMissing } from './references.ts';
import type { View } from './view.ts';

/** Both names are consul-k8s's, so that its manifests work. */
export const CONTROLLER_NAME = `${GROUP}/gateway-controller`;
export const DEFAULT_CLASS = 'consul';

/** Returns the class that the controller creates when it is missing. */
export function defaultClass(settings: Settings): GatewayClass {
  return { metadata: { name: DEFAULT_CLASS, labels: releaseLabels(settings) }, spec: { controllerName: CONTROLLER_NAME } };
}

export function isOwnClass({ spec }: GatewayClass): boolean {
  return spec.controllerName === CONTROLLER_NAME;
}

/** Returns the class of a Gateway. A missing default class is about to be created, so its Gateways go on serving. */
export function classOf({ objects, settings }: View, { spec }: Gateway): GatewayClass | undefined {
  const name = spec.gatewayClassName;
  return objects.GatewayClass.get({ name }) ?? (name === DEFAULT_CLASS ? defaultClass(settings) : undefined);
}

/** Returns the settings of the GatewayClassConfig of a class. The chart's values apply to whatever they leave out. */
export function parametersOf({ objects }: View, { spec: { parametersRef } }: GatewayClass): ClassParameters | Problem {
  if (parametersRef === undefined) return {};
  const invalid = (explanation: string): Problem => new Problem('InvalidParameters', 'spec.parametersRef', explanation);
  if (describeKind(parametersRef) !== `GatewayClassConfig.${GROUP}`) return invalid(`must name a GatewayClassConfig.${GROUP}`);
  const { name } = parametersRef;
  const config = objects.GatewayClassConfig.get({ name });
  return config === undefined ? invalid(describeMissing('GatewayClassConfig', { name })) : (config.spec ?? {});
}
