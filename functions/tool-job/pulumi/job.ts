import { withCachedPackages } from '../cache/package-cache.ts';
import { stackJob } from '../stack/stack-job.ts';
import { pulumiDriver } from './driver.ts';

export const pulumiJob = stackJob({
  open(job) {
    const driver = pulumiDriver(job);
    return { ...driver, prepare: (approved) => withCachedPackages(job, job.tree, () => driver.prepare(approved)) };
  },
});
