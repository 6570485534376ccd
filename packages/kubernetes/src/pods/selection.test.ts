import { describe, expect, it } from 'vitest';
import type { EndpointSlice } from '../api/resources.ts';
import { podWith, runningAt, serviceWith } from '../testing/pods.ts';
import { IGNORE_LABEL } from './objects.ts';
import { PodSelection } from './selection.ts';

describe('the selection of pods by Services', () => {
  const blue = podWith('web-1', { metadata: { labels: { color: 'blue' } } });
  const pods = [blue, podWith('web-2'), podWith('web-3', { namespace: 'bank' }), podWith('db-1')];
  const web = serviceWith('web');
  const services = [
    web,
    serviceWith('blue', { selector: { color: 'blue', app: 'web' } }),
    serviceWith('blank', { selector: { color: '' } }),
    serviceWith('manual', { selector: {} }),
    serviceWith('outside', { selector: { app: 'web' }, type: 'ExternalName' }),
    serviceWith('ignored', { selector: { app: 'web' } }, { labels: { [IGNORE_LABEL]: 'true' } }),
  ];

  function filled(): PodSelection {
    const selection = new PodSelection();
    for (const pod of pods) selection.replacePod(pod, undefined);
    for (const service of services) selection.replaceService(service, undefined);
    return selection;
  }

  it('is the same in both directions', () => {
    const selection = filled();
    expect(pods.map((pod) => selection.servicesOf(pod).map(({ metadata }) => metadata.name))).toEqual([['web', 'blue'], ['web'], [], []]);
    expect(services.map((service) => selection.podsOf(service))).toEqual([['shop/web-1', 'shop/web-2'], ['shop/web-1'], [], [], [], []]);
  });

  it('gives a Service without a selector the ready pods of its slices, with their ports, and no pod of another namespace', () => {
    const selection = filled();
    const [primary, standby] = ['10.1.0.7', '10.1.0.8'].map((address, at) => podWith(`db-${at + 7}`, { status: runningAt(address) }));
    const foreign = podWith('db-9', { namespace: 'bank', status: runningAt('10.1.0.9') });
    for (const pod of [primary, standby, foreign]) selection.replacePod(pod, undefined);
    const manual = serviceWith('manual', { selector: {} });
    const sliceWith = (ready: string): EndpointSlice => ({
      metadata: { name: 'any', namespace: 'shop', labels: { 'kubernetes.io/service-name': 'manual' } },
      addressType: 'IPv4',
      ports: [{ name: 'http', port: 5432 }],
      endpoints: ['7', '8', '9'].map((last) => ({ addresses: [`10.1.0.${last}`], conditions: { ready: [ready, '9'].includes(last) } })),
    });
    const [first, second] = [sliceWith('7'), sliceWith('8')];
    expect(selection.awaitsEndpoints(manual)).toBe(true);
    expect(selection.replaceSlice(first, undefined)).toEqual(['shop/db-7']);
    expect([primary, standby, foreign].map((pod) => selection.servicesOf(pod!).map(({ spec }) => spec?.ports))).toEqual([
      [[{ name: 'http', port: 80, targetPort: 5432 }]],
      [],
      [],
    ]);
    expect(selection.replaceSlice(second, first)).toEqual(['shop/db-7', 'shop/db-8']);
    expect([selection.podsOf(manual), selection.awaitsEndpoints(manual)]).toEqual([['shop/db-8'], false]);
    selection.replaceService(undefined, manual);
    expect(selection.servicesOf(standby!)).toEqual([]);
  });

  it('follows changes of labels and selectors', () => {
    const selection = filled();
    selection.replacePod(podWith('web-1', { app: 'db' }), blue);
    expect(selection.podsOf(web)).toEqual(['shop/web-2']);
    const moved = serviceWith('web', { selector: { app: 'db' } });
    selection.replaceService(moved, web);
    expect([selection.servicesOf(podWith('web-2')), selection.servicesOf(podWith('db-1'))]).toEqual([[], [moved]]);
  });
});
