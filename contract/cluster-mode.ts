/** Whether the `server` section of INFO comes from a cluster node. Redis names the field redis_mode, Valkey server_mode. */
export function isClusterNode(info: string): boolean {
  return /^(?:redis|server)_mode:cluster\s*$/m.test(info);
}
