import { describe, it } from 'vitest';
import { expectInChart } from '../testing/definitions.ts';
import { createGatewayDefinitions } from './definitions.ts';

describe("the definitions of consul-k8s's kinds for gateways", () => {
  it('are current in the chart', () => {
    for (const definition of createGatewayDefinitions()) expectInChart(definition);
  });
});
