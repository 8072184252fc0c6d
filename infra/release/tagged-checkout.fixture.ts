/** A built checkout of a tag, in which publish.sh runs against a bare repository and a fake `gh`. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createSync } from 'tar';
import { sha256 } from '../../shared/json/sha256.ts';
import { commitFiles, git, scratchFolder, writeFiles } from '../../test/support/tools/git/repository.ts';

/** Keeps the release in two files. The subcommand in FAILING fails, and `create` then leaves a draft. */
const fakeGh = `#!/bin/sh
cd "$HOME"
echo "$2" >>calls
[ "$2" = create ] && echo true >is-draft
[ "$2" = "$FAILING" ] && exit 1
case $2 in create | upload) printf '%s\\n' "$@" | sed -n 's|.*/dist.release/||p' >assets ;; esac
case $2 in
list) cat is-draft ;;
view) cat assets ;;
create | edit) echo false >is-draft; echo "$@" >settings ;;
esac
`;

export function taggedCheckout(version = '1.2.3') {
  const top = scratchFolder();
  const [origin, clone, tag] = [join(top, 'origin.git'), join(top, 'clone'), `v${version}`];
  const files = join(clone, 'dist.release');
  const names = [`lockkeeper-${version}.tgz`, `lockkeeper-${version}.cdx.json`, `lockkeeper-action-${version}.tar.gz`];
  git(top, 'init', '--bare', origin);
  const source = commitFiles(clone, { '.gitignore': 'dist*/\n', '.github/workflows/ci.yml': '' });
  git(clone, 'remote', 'add', 'origin', origin);
  git(clone, 'tag', '--annotate', '--message=Release', tag);
  git(clone, 'push', 'origin', 'main', tag);
  writeFiles(top, { 'bin/gh': fakeGh, 'is-draft': '', assets: '' });

  function build(code: string): void {
    writeFiles(top, { 'tree/action.yml': '', 'tree/dist/cli/action.mjs': code });
    writeFiles(files, Object.fromEntries(names.map((name) => [name, code])));
    createSync({ file: join(files, String(names[2])), cwd: join(top, 'tree'), gzip: true }, ['.']);
    const rows = names.map((name) => `${sha256(readFileSync(join(files, name)))}  ${name}\n`);
    writeFiles(files, { SHA256SUMS: rows.join('') });
  }
  const read = (name: string): string => readFileSync(join(top, name), 'utf8').trim();
  function publish(failing = '') {
    writeFiles(top, { calls: '' });
    const env = { PATH: `${top}/bin:${process.env['PATH']}`, HOME: top, GH_REPO: 'acme/lockkeeper', FAILING: failing };
    const script = join(import.meta.dirname, 'publish.sh');
    const { status, stderr } = spawnSync(script, [tag], { cwd: clone, env, encoding: 'utf8' });
    return { status, stderr, calls: read('calls').replaceAll('\n', ' ') };
  }
  build('first');
  const tags = (): string => git(origin, 'show-ref', '--tags');
  return { top, origin, clone, files, names, source, build, read, publish, tags };
}
