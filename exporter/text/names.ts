import { senderOf } from '../../contract/connection-name.js';
import { PART_ITEMS } from '../../lua/exporter/collection-limits.js';
import type { Party } from '../findings/finding.js';
import type { OwnerInfo } from '../model/events.js';
import { revealedKey, type ShownKey, showKey } from '../model/revealed.js';
import { unwrapped } from '../model/serialized.js';
import { plainText } from './plain.js';

/** How many hex digits of a token's digest are displayed: enough to tell the holds of one lock apart. */
const OWNER_DIGITS = 8;

/** The line that says how to see more than digests. */
export const REVEAL_HINT =
  'Keys and holders are shown as digests. An exporter with --reveal-keys shows them in full.';

/** The line below the figures of a sidecar or shard. */
export const PARTIAL_HINT =
  'A sidecar or shard knows only the calls that are reported to it, which for a sidecar are those of one pod. So these figures are lower bounds. The dashboards and `report --prometheus` add up all of them.';

/** A revealed key, ready to print; empty if it is not revealed. */
export function revealedKeyText(shown: ShownKey): string {
  const name = unwrapped(revealedKey(shown)?.toString('latin1') ?? '');
  const { key, keyBase64 } = showKey(Buffer.from(name, 'latin1'));
  return plainText(key ?? `base64:${keyBase64}`);
}

/** The owner digest, shortened for display. */
export function shortOwner(owner = ''): string {
  return owner.slice(0, OWNER_DIGITS).padEnd(OWNER_DIGITS);
}

/** The details that a library stores of a holder, ready to print; empty without any. */
export function ownerInfoText({ host, process, thread, job, name }: OwnerInfo = {}): string {
  const sender = senderOf(name);
  const texts = [
    host,
    sender ? `${sender.app} ${sender.instance}` : name,
    process && `process ${process}`,
    thread && `thread ${thread}`,
    job && `job ${job}`,
  ];
  return plainText(texts.filter(Boolean).join(' '));
}

/**
 * Names a holder for display: by its lock client's app and instance, or else by the details that its library stores,
 * followed by its address. If none of these is known, returns the token's digest, or an empty string.
 */
export function partyText(party: Partial<Party> | null): string {
  const { app, instance, ownerInfo, owner, address } = party ?? {};
  const name = plainText([app, instance].filter(Boolean).join(' ')) || ownerInfoText(ownerInfo);
  return [name, address && plainText(address)].filter(Boolean).join(' at ') || shortOwner(owner).trim();
}

/** As {@link partyText}, with the random id of a process shortened, for lists and pictures. */
export function shortPartyText(party: Partial<Party> | null): string {
  const process = party?.ownerInfo?.process;
  if (process === undefined || !/^[0-9a-f-]{32,}$/.test(process)) return partyText(party);
  return partyText({ ...party, ownerInfo: { ...party?.ownerInfo, process: process.slice(0, OWNER_DIGITS) } });
}

/** The words to put after a holder's name if it shares the lock; empty if it does not. */
export function sharersText({ holders }: { readonly holders?: number | null }): string {
  if (!holders || holders === 1) return '';
  return ` (1 of ${holders >= PART_ITEMS ? 'at least ' : ''}${holders} holders)`;
}

/** The library of a finding or a resource, ready to print; empty without one. */
export function libraryText({
  library,
  isLibraryGuessed,
}: {
  readonly library: string | null;
  readonly isLibraryGuessed?: true;
}): string {
  return library ? `${isLibraryGuessed ? 'perhaps ' : ''}${plainText(library)}` : '';
}
