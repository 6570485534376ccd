import { AclsPage } from './lists.tsx';
import { AclObjectPage, isObjectTab } from './object.tsx';

/** The list of a tab, or one of its objects. */
export function AclPage({ tab, id }: { tab: string; id: string }) {
  return isObjectTab(tab) && id ? <AclObjectPage tab={tab} id={id} /> : <AclsPage tab={tab || 'tokens'} />;
}
