// Limits on reading collections: hashes, sets and sorted sets. readings.lua has the same values.

/** Number of items that are read from a collection. Also the SAMPLES argument of the first MEMORY USAGE call. */
export const PART_ITEMS = 64;

/**
 * A collection up to this size is read without further checks. It has so few items that MEMORY USAGE has measured all
 * of them.
 */
export const SMALL_BYTES = 512;

/** A collection with more items is not read, because looking for a huge item among them would block Redis. */
export const MAX_ITEMS = 1024;

/**
 * Size of the largest collection that is read. Also the byte budget of one request: once it is used up, further
 * collections are left for a later request.
 */
export const MAX_BYTES = 131_072;

/** Each item is charged to the budget with this many extra bytes, because many short items cost more than one long one. */
export const ITEM_BYTES = 128;

/**
 * Recognises the locks of the task queue huey. They are hash fields whose name contains `mark`, in a hash whose key
 * begins with `keyPrefix`. Each has its own TTL, and the hash also stores other data.
 */
export const FIELD_LOCKS = { keyPrefix: 'huey.results.', mark: '.lock.' } as const;
