import { type Settings, selectionOf } from '../../config/settings.js';
import { LiveSelection } from '../../libraries/live-selection.js';
import { type ConnectionContext, connectRedis } from '../../redis/connect.js';
import { NoteStream } from './note-stream.js';

/** The only source of a database that is neither scanned nor watched. */
export interface NotesOnly {
  readonly notes: NoteStream;
  selects(name: string): boolean;
  close(): void;
}

export function connectNotes(settings: Settings, context: ConnectionContext): NotesOnly {
  const { deployment } = connectRedis({ ...settings, sampleFrom: 'master' }, context);
  const { lockKeys } = new LiveSelection(selectionOf(settings));
  return {
    // No sample asks for the nodes here, which is what follows a master that has moved.
    notes: new NoteStream(
      { nodes: () => deployment.nodes(), knownNodes: () => deployment.nodes() },
      context.clock,
    ),
    selects: (name) => lockKeys.matches(name),
    close: () => deployment.close(),
  };
}
