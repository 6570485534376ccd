import { MAX_REASON_BYTES, PUBLIC_REASON_HEADER, PUBLIC_REASONS } from '@lictor/mesh/internal';
import { namedConfig, type Route } from '../../proto/index.ts';

const NAME = 'envoy.filters.http.lua';

const SCRIPT = String.raw`local reasons = { ${PUBLIC_REASONS.map(([prefix, text]) => `["${prefix}"] = "${text}"`).join(', ')} }

local function public_reason_of(reason)
  for prefix, text in pairs(reasons) do
    if reason:sub(1, #prefix) == prefix then return text end
  end
end

local function hide_reason(response)
  local headers = response:headers()
  local text, message = headers:get("${PUBLIC_REASON_HEADER}"), headers:get("grpc-message")
  headers:remove("${PUBLIC_REASON_HEADER}")
  if message then headers:replace("grpc-message", text or public_reason_of((message:gsub("%%20", " "))) or message) end
  if tonumber(headers:get(":status")) < 400 or not (headers:get("content-type") or ""):find("^text/plain") then return end
  local length = tonumber(headers:get("content-length") or "")
  local body = length and length <= ${MAX_REASON_BYTES} and response:body()
  text = body and (text or public_reason_of(body:getBytes(0, body:length())))
  if text then response:headers():replace("content-length", body:setBytes(text .. "\n")) end
end

local function grant_origin(headers, origin)
  headers:replace("access-control-allow-origin", origin)
  if headers:get("access-control-expose-headers") ~= "*" or headers:get("access-control-allow-credentials") ~= "true" then return end
  local names = {}
  for name in pairs(headers) do
    if name ~= ":status" then table.insert(names, name) end
  end
  headers:replace("access-control-expose-headers", table.concat(names, ", "))
end

function envoy_on_request(request)
  if request:metadata():get("grants_origin") then
    request:streamInfo():dynamicMetadata():set("lictor.cors", "origin", request:headers():get("origin"))
  end
end

function envoy_on_response(response)
  hide_reason(response)
  local cors = response:streamInfo():dynamicMetadata():get("lictor.cors")
  if cors then grant_origin(response:headers(), cors.origin) end
end`;

/** Does in Envoy what the layers `hideReasons` and `grantOrigin` do in the built-in proxy. No route can express either. */
export const RESPONSE_FILTER = namedConfig(NAME, 'envoy.extensions.filters.http.lua.v3.Lua', {
  default_source_code: { inline_string: SCRIPT },
});

/** Marks a route of a rule with `GrantsOrigin` for the filter. */
export function grantingOrigin(route: Route): Route {
  return { ...route, metadata: { filter_metadata: { [NAME]: { grants_origin: true } } } };
}
