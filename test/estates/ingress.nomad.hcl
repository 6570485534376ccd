# A TCP ingress gateway in front of the service `api` of docs/guides/nomad.md.
variable "envoy" {}

# Envoy runs without Docker. Its bootstrap names the xDS socket by a path relative to the allocation, hence work_dir.
locals {
  envoy_args = ["-c", "${NOMAD_SECRETS_DIR}/envoy_bootstrap.json", "--concurrency", "1", "--disable-hot-restart"]
}

job "ingress" {
  group "gateway" {
    network {
      mode = "bridge"
      port "inbound" {
        static = 8080
        to     = 8080
      }
    }
    service {
      name = "edge"
      port = "8080"
      connect {
        gateway {
          proxy {}
          ingress {
            listener {
              port     = 8080
              protocol = "tcp"
              service { name = "api" }
            }
          }
        }
        sidecar_task {
          driver = "raw_exec"
          config {
            command  = var.envoy
            args     = local.envoy_args
            work_dir = "${NOMAD_ALLOC_DIR}/.."
          }
        }
      }
    }
  }
}
