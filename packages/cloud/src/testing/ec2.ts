import type { Answer } from './server.ts';

/** An answer of DescribeInstances with one reservation, from the XML of each instance's members. */
export function ec2Page(instances: readonly string[], nextToken = ''): Answer {
  const items = instances.map((members) => `<item><instanceId>i-1</instanceId>${members}</item>`).join('');
  return [
    200,
    `<?xml version="1.0" encoding="UTF-8"?>
    <DescribeInstancesResponse xmlns="http://ec2.amazonaws.com/doc/2016-11-15/">
      <reservationSet><item><instancesSet>${items}</instancesSet></item></reservationSet>${nextToken && `<nextToken>${nextToken}</nextToken>`}
    </DescribeInstancesResponse>`,
  ];
}
