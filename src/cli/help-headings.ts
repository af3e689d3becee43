/** The headings of the two groups of commands that the help treats specially. */

export const mainHeading = 'Main commands:'
export const componentsHeading = 'Cluster components:'
