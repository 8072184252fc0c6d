/** The scenarios that neither `quick/` nor `canaries.full.test.ts` plays. */
import { quickFiles } from './quick/list.ts';
import { scenarioFiles, scenarioIn, testScenarios } from './run-files.ts';
import { withCanaries } from './with-canaries.ts';

const others = scenarioFiles().filter((file) => !quickFiles.includes(file) && !withCanaries(scenarioIn(file), 0));

testScenarios(others, 'direct');
