const ENTITIES: Record<string, string> = { "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;", "'": "&#39;" };

/** For HTML and XML. The default `signs` are safe in attributes too. */
export const escapeHtml = (text: string, signs = /[&<>"']/g) => text.replace(signs, (sign) => ENTITIES[sign] as string);
