import { cpSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../unit/compose/yaml-files.js';

/** The programs of an image. */
export interface ImagePrograms {
  /** Arguments of Node.js, like `healthcheck`. */
  entrypoint: string[];
  healthcheck: string[];
  /** The folder that stands for /usr/local/bin. */
  binFolder: string;
}

/**
 * Fills a folder outside the clone with exactly the files and links that a target of the Dockerfile has. Default: the
 * last stage.
 */
export function copyImage(folder: string, target?: string): ImagePrograms {
  const text = instructionsOf(target);
  for (const [, source = '', destination = ''] of text.matchAll(/^COPY --from=\S+ \/app\/(\S+) (\S+)$/gm))
    cpSync(join(ROOT, source), join(folder, destination), { recursive: true });
  const binFolder = join(folder, 'bin');
  mkdirSync(binFolder);
  for (const [, file = '', name = ''] of text.matchAll(/^RUN ln -s \/app\/(\S+) \/usr\/local\/bin\/(\S+)$/gm))
    symlinkSync(join(folder, file), join(binFolder, name));
  for (const [, parent = '', from = '', to = ''] of text.matchAll(
    /^RUN mkdir \/app\/(\S+) && ln -s \/app\/(\S+) \/app\/(\S+)$/gm,
  )) {
    mkdirSync(join(folder, parent));
    symlinkSync(join(folder, from), join(folder, to));
  }
  const program = (instruction: string) => {
    const [, script = ''] =
      [...text.matchAll(new RegExp(`${instruction} \\["node", "(.+)"\\]`, 'g'))].at(-1) ?? [];
    return [join(folder, script)];
  };
  return { entrypoint: program('ENTRYPOINT'), healthcheck: program('CMD'), binFolder };
}

/** Instructions of a stage, after those of the stages that it extends. */
function instructionsOf(target?: string): string {
  const stages = readFileSync(join(ROOT, 'Dockerfile'), 'utf8').split(/^FROM /m);
  const stage = target ? stages.find((text) => /^\S+ AS (\S+)/.exec(text)?.[1] === target) : stages.at(-1);
  if (!stage) throw new Error(`the Dockerfile has no stage ${target}`);
  const [base = ''] = stage.split(/\s/);
  return (base.includes(':') ? '' : instructionsOf(base)) + stage;
}
