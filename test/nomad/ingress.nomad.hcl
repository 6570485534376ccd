variable "envoy" {}
variable "node" {}

# Envoy runs without Docker. Its bootstrap names the xDS socket by a path relative to the allocation, hence work_dir.
locals {
  envoy_args = ["-c", "${NOMAD_SECRETS_DIR}/envoy_bootstrap.json", "--concurrency", "1", "--disable-hot-restart"]
}

job "ingress" {
  group "gateway" {
    network {
      mode = "bridge"
      port "inbound" { to = 8080 }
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

  group "api" {
    network { mode = "bridge" }
    service {
      name = "api"
      port = "9001"
      connect {
        sidecar_service {}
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
    task "app" {
      driver = "raw_exec"
      config {
        command = var.node
        args    = ["-e", "require('http').createServer((_, response) => response.end('hello from api')).listen(9001, '127.0.0.1')"]
      }
    }
  }
}
