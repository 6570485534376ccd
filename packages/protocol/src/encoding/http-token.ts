/** A method, or the name of a header or cookie (RFC 9110 section 5.6.2). */
export const HTTP_TOKEN = /^[\w!#$%&'*+.^`|~-]+$/;
