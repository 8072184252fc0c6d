import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { App, CliCredentialsStackSynthesizer, type IReusableStackSynthesizer } from 'aws-cdk-lib';
import { defaultInstallation, placeholders, type SetupPackage, setupDescription } from './constructs/settings.ts';
import { awsTiming } from './constructs/timing.ts';
import { LockkeeperStack } from './lockkeeper-stack.ts';

interface AssetManifest {
  readonly files: Readonly<Record<string, { readonly source: { readonly path: string; readonly packaging: string } }>>;
}

/** Synthesizes the production template for the bundles in `directory`, in a form that needs no `cdk bootstrap`. */
export function synthesizeSetupPackage(directory: string): SetupPackage {
  const outdir = mkdtempSync(join(tmpdir(), `lockkeeper-template-${process.pid}-`));
  try {
    const { codeBucket, ...settings } = placeholders;
    const app = new App({
      outdir,
      analyticsReporting: false,
      builtinCloudFormationValidation: false,
      context: { 'aws:cdk:disable-asset-staging': true },
      defaultStackSynthesizer: new CliCredentialsStackSynthesizer({
        fileAssetsBucketName: codeBucket,
      }) as IReusableStackSynthesizer,
    });
    const { artifactId } = new LockkeeperStack(app, defaultInstallation, {
      ...settings,
      timing: awsTiming,
      code: { directory },
      description: setupDescription,
    });
    const template = app.synth().getStackArtifact(artifactId).template as SetupPackage['template'];
    const { files } = JSON.parse(readFileSync(join(outdir, `${artifactId}.assets.json`), 'utf8')) as AssetManifest;
    const zipped = Object.entries(files).filter(([, { source }]) => source.packaging === 'zip');
    return {
      template,
      assets: Object.fromEntries(zipped.map(([hash, { source }]) => [`${hash}.zip`, basename(source.path)])),
    };
  } finally {
    rmSync(outdir, { recursive: true, force: true });
  }
}
