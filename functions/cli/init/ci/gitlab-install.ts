/** The steps with which a GitLab job installs the Lockkeeper in `$LOCKKEEPER_PACKAGE`. */
import { script } from './job-text.ts';

export const allowlistSetting = 'Settings > CI/CD > Job token permissions';

/**
 * A copy on the job's own GitLab may be private. Git asks the helper for the job's token only then, and no other host gets it.
 * npm would first try gitlab.com's archive, without credentials.
 */
const cloneOwnCopy = script([
  'case $LOCKKEEPER_PACKAGE in "git+$CI_SERVER_URL/"*)',
  `  copy=\${LOCKKEEPER_PACKAGE#git+}`,
  `  git -c "credential.$CI_SERVER_URL.helper=!f() { echo username=gitlab-ci-token; echo password=\\$CI_JOB_TOKEN; }; f" \\`,
  `    clone --quiet --mirror "\${copy%#*}" "$prefix/copy.git" ||`,
  `    { echo "If \${copy%#*} is private, add $CI_PROJECT_PATH under its ${allowlistSetting}, and let this job's user read it."; exit 1; }`,
  `  LOCKKEEPER_PACKAGE="git+file://$prefix/copy.git#\${copy##*#}"`,
  'esac',
]);

export const installLockkeeper: readonly string[] = [
  'prefix=$(mktemp -d)',
  cloneOwnCopy,
  // npm 12 refuses tarball and git URLs without these options. Earlier versions ignore them, or have them as defaults.
  'npm install --prefix "$prefix" --no-audit --no-fund "$LOCKKEEPER_PACKAGE" --allow-remote=all --allow-git=all',
  'export PATH="$prefix/node_modules/.bin:$PATH"',
];
