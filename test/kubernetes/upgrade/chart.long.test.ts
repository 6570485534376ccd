import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { must, prepareImage } from '../../compose/support/engine.ts';
import { earlierProgram, hasHistory } from '../../upgrade/support/earlier-program.ts';
import { failuresDuring } from '../nodes/steady-calls.ts';
import { Walk } from '../nodes/walk.ts';
import { canRunNodes, IMAGE, KubernetesCluster } from '../support/cluster.ts';

const RELEASE = 'ade42bd3';
const WAIT = '--timeout=400s';

const canUpgrade = canRunNodes() && hasHistory();

it.runIf(canUpgrade)(`the guide's shop fails no call while its chart and then its pods are upgraded from ${RELEASE}`, async () => {
  const cluster = new KubernetesCluster();
  const released = join(await earlierProgram(RELEASE), '../../../..');
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') process.stderr.write(await cluster.describe());
    await cluster.stop();
  });
  await cluster.start(3);
  const [image, archive] = [`lictor:${RELEASE}`, join(cluster.home, 'released.tar')];
  prepareImage(image, released);
  must('docker', ['save', '--output', archive, image]);
  await cluster.loadImage(archive);
  await cluster.sh(
    `helm install lictor ${released}/deploy/helm/lictor -n lictor --create-namespace --set global.image=${image} --wait ${WAIT}`,
  );
  const walk = new Walk(cluster);
  onTestFinished(() => walk.stop());
  walk.skipThrough('helm install');
  await walk.through('http://front/');

  const upgrade = () =>
    cluster.sh(`helm upgrade lictor deploy/helm/lictor -n lictor --set global.image=${IMAGE} --wait ${WAIT}
      kubectl -n lictor rollout status statefulset/lictor-server ${WAIT}
      kubectl -n shop wait deployment/front --for=jsonpath='{.spec.template.spec.containers[0].image}'=${IMAGE} ${WAIT}
      kubectl -n shop rollout restart deployment/web-v1 deployment/web-v2
      kubectl -n shop rollout status deployment ${WAIT}
      until [ -z "$(kubectl -n shop get pods -o jsonpath='{.items[*].metadata.deletionTimestamp}')" ]; do sleep 1; done`);
  expect(await failuresDuring(cluster, upgrade)).toEqual([]);
  const columns = String.raw`:.spec.initContainers[0].image,:.metadata.annotations.consul\.hashicorp\.com/compatibility-version`;
  const pods = await cluster.sh(`kubectl -n shop get pods -l app=web --no-headers -o 'custom-columns=${columns}' | tr -s ' ' | sort -u`);
  expect(pods).toBe(`${IMAGE} 0.2`);
});
