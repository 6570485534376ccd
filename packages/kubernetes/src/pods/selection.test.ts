import { describe, expect, it } from 'vitest';
import { podWith, serviceWith } from '../testing/pods.ts';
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

  it('follows changes of labels and selectors', () => {
    const selection = filled();
    selection.replacePod(podWith('web-1', { app: 'db' }), blue);
    expect(selection.podsOf(web)).toEqual(['shop/web-2']);
    const moved = serviceWith('web', { selector: { app: 'db' } });
    selection.replaceService(moved, web);
    expect([selection.servicesOf(podWith('web-2')), selection.servicesOf(podWith('db-1'))]).toEqual([[], [moved]]);
  });
});
