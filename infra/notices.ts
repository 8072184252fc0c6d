import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

interface LockedPackage {
  readonly version: string;
  readonly license?: string;
  readonly dev?: boolean;
  readonly optional?: boolean;
  readonly devOptional?: boolean;
}

/**
 * The license texts that bundling strips. Lists every production package, because a library can inline its own dependencies where the
 * bundler does not see them.
 */
export function thirdPartyNotices(root: string): string {
  const { packages } = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8')) as {
    packages: Record<string, LockedPackage>;
  };
  const notices = Object.entries(packages)
    .filter(
      ([path, { dev, optional, devOptional }]) =>
        path !== '' && !(dev || optional || devOptional) && existsSync(join(root, path)),
    )
    .map(([path, { version, license = 'see below' }]) => ({
      title: `${path.split('node_modules/').at(-1)} ${version} (${license})`,
      text: readLicenses(join(root, path)) || 'Published without a license file.',
    }));
  const sections = [...Map.groupBy(notices, ({ text }) => text)].map(
    ([text, group]) => `${group.map(({ title }) => title).join('\n')}\n\n${text}\n`,
  );
  return ['Lockkeeper bundles or depends on the following packages.\n', ...sections].join(`\n${'-'.repeat(80)}\n`);
}

const readLicenses = (folder: string): string =>
  readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isFile() && /^(licen[cs]e|notice|copying)/i.test(entry.name))
    .map(({ name }) => readFileSync(join(folder, name), 'utf8').trim())
    .join('\n\n');
