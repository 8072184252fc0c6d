import { extname } from 'node:path';
import { uiFiles } from '../../infra/bundle-ui.ts';

export interface Asset {
  /** The media type, without a charset. */
  readonly type: string;
  readonly body: string;
}

const types: Readonly<Record<string, string>> = {
  '.html': 'text/html',
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.svg': 'image/svg+xml',
};

let loaded: Promise<ReadonlyMap<string, Asset>> | undefined;

/** The web app's files by name, such as `index.html`. A bundle contains them. From source, the first call builds them. */
export function loadAssets(): Promise<ReadonlyMap<string, Asset>> {
  loaded ??= uiFiles().then(
    (files) =>
      new Map(
        Object.entries(files).flatMap(([name, body]) => {
          const type = types[extname(name)];
          return type === undefined ? [] : [[name, { type, body }]];
        }),
      ),
  );
  return loaded;
}
