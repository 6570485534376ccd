/** The help texts of the commands that only have subcommands. `{program}` stands for the name of the program. */
export const GROUP_HELP = {
  acl: `
Usage: {program} acl <subcommand> [options] [args]

  Manages access control. A request carries a token, and the rules of its
  policies, roles and identities decide what it may do.

      $ {program} acl bootstrap
      $ {program} acl policy create -name web -rules @web.hcl
      $ {program} acl token create -policy-name web
      $ {program} acl explain self key web/color
`,

  'acl auth-method': `
Usage: {program} acl auth-method <subcommand> [options] [args]

  Manages auth methods, by which programs and people exchange the credentials
  of another system for a token.

      $ {program} acl auth-method create -name ci -type jwt -config @ci.json
`,

  'acl binding-rule': `
Usage: {program} acl binding-rule <subcommand> [options] [args]

  Manages binding rules, which decide what the logins of an auth method are
  granted.

      $ {program} acl binding-rule create -method ci -bind-type role -bind-name deploy
`,

  'acl learn': `
Usage: {program} acl learn <subcommand> [options] [args]

  Records the permissions that a token uses or is refused, and turns them into
  a policy.

      $ {program} acl learn start 6a1253d2
      $ {program} acl learn show 6a1253d2
      $ {program} acl learn stop 6a1253d2
`,

  'acl policy': `
Usage: {program} acl policy <subcommand> [options] [args]

  Manages policies: named sets of rules for tokens and roles.

      $ {program} acl policy create -name web -rules @web.hcl
      $ {program} acl policy read -name web
`,

  'acl role': `
Usage: {program} acl role <subcommand> [options] [args]

  Manages roles: named sets of policies and identities. A change of a role
  applies to all of its tokens.

      $ {program} acl role create -name frontend -policy-name web
      $ {program} acl token create -role-name frontend
`,

  'acl templated-policy': `
Usage: {program} acl templated-policy <subcommand> [options] [args]

  Shows the built-in templates for common policies, which tokens and roles can
  use.

      $ {program} acl templated-policy list
      $ {program} acl templated-policy preview -name builtin/service -var name:web
`,

  'acl token': `
Usage: {program} acl token <subcommand> [options] [args]

  Manages tokens. Requests carry the SecretID of a token. Its AccessorID names
  it in commands and logs, and grants nothing.

      $ {program} acl token create -service-identity web
      $ {program} acl token read -self
`,

  catalog: `
Usage: {program} catalog <subcommand> [options] [args]

  Lists the datacenters, nodes and services in the catalog.

      $ {program} catalog datacenters
      $ {program} catalog nodes
      $ {program} catalog services
`,

  config: `
Usage: {program} config <subcommand> [options] [args]

  Manages config entries: settings for the whole cluster, by kind and name.

      $ {program} config write web.hcl
      $ {program} config read -kind service-defaults -name web
      $ {program} config list -kind service-defaults
      $ {program} config delete -kind service-defaults -name web
`,

  connect: `
Usage: {program} connect <subcommand> [options] [args]

  Runs sidecars and manages the certificate authority of the mesh.

      $ {program} connect proxy -sidecar-for web
      $ {program} connect ca get-config
`,

  'connect ca': `
Usage: {program} connect ca <subcommand> [options] [args]

      $ {program} connect ca get-config
      $ {program} connect ca set-config -config-file ca.json
`,

  intention: `
Usage: {program} intention <subcommand> [options] [args]

  Manages intentions, which allow or deny connections between services.

      $ {program} intention create web db
      $ {program} intention check web db
      $ {program} intention explain web db
      $ {program} intention list
`,

  kubernetes: `
Usage: {program} kubernetes <subcommand> [options]

  Run doctor, explain and ui wherever you have a kubeconfig. The Helm chart
  runs the other commands in its pods. docs/guides/kubernetes.md shows how to
  install it.
`,

  kv: `
Usage: {program} kv <subcommand> [options] [args]

  Reads and writes the cluster's key-value store.

      $ {program} kv put redis/config/connections 5
      $ {program} kv get redis/config/connections
      $ {program} kv get -recurse redis/
      $ {program} kv delete redis/config/connections
`,

  migrate: `
Usage: {program} migrate <subcommand> [options] [args]

  Moves a datacenter from Consul to Lictor while its services run.
  docs/guides/migration.md has the steps.

      $ {program} migrate plan -consul-http-addr 10.0.0.1:8500 /etc/consul.d
`,

  operator: `
Usage: {program} operator <subcommand> [options] [args]

      $ {program} operator raft list-peers
      $ {program} operator autopilot state
      $ {program} operator recover DATA-DIR
`,

  'operator autopilot': `
Usage: {program} operator autopilot <subcommand> [options] [args]

      $ {program} operator autopilot get-config
      $ {program} operator autopilot set-config -cleanup-dead-servers=false
      $ {program} operator autopilot state
      $ {program} operator autopilot health
`,

  'operator raft': `
Usage: {program} operator raft <subcommand> [options] [args]

      $ {program} operator raft list-peers
      $ {program} operator raft remove-peer -id=ID
      $ {program} operator raft transfer-leader
`,

  'operator usage': `
Usage: {program} operator usage <subcommand> [options]

      $ {program} operator usage instances
`,

  peering: `
Usage: {program} peering <subcommand> [options]

  Links two Lictor clusters, so that each can use the services that the other
  exports. One makes a token, and the other dials it with that token.

      $ {program} peering generate-token -name=west
      $ {program} peering establish -name=east -peering-token=TOKEN
`,

  proxy: `
Usage: {program} proxy <subcommand> [options] [args]

  Works with the built-in sidecar. "{program} connect proxy" runs one by itself.

      $ {program} proxy run -sidecar-for web -admin-addr :19000 -- node app.js
      $ {program} proxy status -admin-addr :19000
`,

  services: `
Usage: {program} services <subcommand> [options] [args]

  Registers and deregisters services of the local agent.

      $ {program} services register web.json
      $ {program} services deregister -id=web
`,

  snapshot: `
Usage: {program} snapshot <subcommand> [options] [args]

      $ {program} snapshot save backup.snap
      $ {program} snapshot inspect backup.snap
      $ {program} snapshot restore backup.snap
`,

  tls: `
Usage: {program} tls <subcommand> <subcommand> [options]

  Creates a CA, and the certificates with which agents and command lines identify
  themselves.

      $ {program} tls ca create
      $ {program} tls cert create -server
`,

  'tls ca': `
Usage: {program} tls ca <subcommand> [options]

      $ {program} tls ca create
`,

  'tls cert': `
Usage: {program} tls cert <subcommand> [options]

      $ {program} tls cert create -server
      $ {program} tls cert create -client
`,

  troubleshoot: `
Usage: {program} troubleshoot <subcommand> [options]

  Examines a running Envoy or built-in proxy by its admin endpoint, or the ports
  of an agent.

      $ {program} troubleshoot upstreams
      $ {program} troubleshoot proxy -upstream-envoy-id db
      $ {program} troubleshoot ports -host server-1
`,
};

export type GroupName = keyof typeof GROUP_HELP;
