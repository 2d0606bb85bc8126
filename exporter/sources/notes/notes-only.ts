import type { Settings } from '../../config/settings.js';
import { type ConnectionContext, connectRedis } from '../../redis/connect.js';
import { NoteStream } from './note-stream.js';

/** The only source of a database that is neither scanned nor watched. */
export interface NotesOnly {
  readonly notes: NoteStream;
  close(): void;
}

export function connectNotes(settings: Settings, context: ConnectionContext): NotesOnly {
  const { deployment } = connectRedis({ ...settings, sampleFrom: 'master' }, context);
  return {
    // No sample asks for the nodes here, which is what follows a master that has moved.
    notes: new NoteStream(
      { nodes: () => deployment.nodes(), knownNodes: () => deployment.nodes() },
      context.clock,
    ),
    close: () => deployment.close(),
  };
}
