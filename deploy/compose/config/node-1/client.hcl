check {
  id         = "service:echo"
  name       = "echo responds"
  service_id = "echo"
  token      = { file = "services/echo.token" }
  http       = "http://127.0.0.1:9090/health"
  interval   = "2s"
}
