- cluster_name: own_db
  policy:
    overprovisioning_factor: 1000000
- cluster_name: api.default.dc1.internal.CLUSTER.consul
  policy:
    overprovisioning_factor: 1000000
