import { App } from 'aws-cdk-lib';
import { deployableStack } from './lockkeeper-stack.ts';

/** CDK entry point. cdk.json runs it after `npm run build`. */
deployableStack(new App());
