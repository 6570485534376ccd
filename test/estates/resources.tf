# The resources that docs/guides/terraform.md names as tested, besides those in its blocks.
terraform {
  required_providers {
    consul = { source = "hashicorp/consul" }
  }
}

resource "consul_keys" "size" {
  key {
    path   = "shop/size"
    value  = "large"
    delete = true
  }
}

resource "consul_node" "external" {
  name    = "external"
  address = "127.0.0.2"
}

resource "consul_service" "database" {
  name = "database"
  node = consul_node.external.name
  port = 5432
  tags = ["primary"]
}

resource "consul_prepared_query" "database" {
  name         = "nearest-database"
  service      = consul_service.database.name
  only_passing = true
  near         = "_agent"
}

resource "consul_acl_policy" "reader" {
  name  = "reader"
  rules = "key_prefix \"shop/\" { policy = \"read\" }"
}

resource "consul_acl_role" "reader" {
  name     = "reader"
  policies = [consul_acl_policy.reader.id]
}

resource "consul_acl_token" "reader" {
  roles = [consul_acl_role.reader.name]
}
