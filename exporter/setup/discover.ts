import type { Settings } from '../config/settings.js';
import { discoverLocks, type Progress } from '../discovery/discover.js';
import { settingsText } from '../discovery/settings-text.js';
import { type ConnectionContext, connectRedis } from './connect-deployment.js';

export interface DiscoveryContext extends ConnectionContext {
  readonly deadlineMs: number;
  readonly onProgress: (progress: Progress) => void;
}

/** The settings for all locks that were found, as text; or why Redis could not be read. */
export type DiscoveryResult = { readonly text: string } | { readonly fault: string };

export async function discoverSettings(
  settings: Settings,
  context: DiscoveryContext,
): Promise<DiscoveryResult> {
  const { deployment, address, explain } = connectRedis(settings, context);
  try {
    const discovery = await discoverLocks({ ...context, deployment });
    return { text: settingsText(discovery, address) };
  } catch (error) {
    return { fault: explain(error) };
  } finally {
    deployment.close();
  }
}
