- cluster_name: authz.default.dc1.internal.CLUSTER.consul
  policy:
    overprovisioning_factor: 120
