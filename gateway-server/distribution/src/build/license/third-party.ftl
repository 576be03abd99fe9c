Third-party software in Rollcall
================================

The directory lib/ holds unmodified copies of the libraries below. The archive of the command-line client holds only
some of them. The directory licenses/ has the text of each license, except that the Bouncy Castle jars carry theirs in
META-INF/LICENSE.md. Where a library offers a choice, Rollcall uses it under a license that is in that directory. For a
library's source code, see the address of its project.

Copyright notices
-----------------

Many jars carry their own notices in META-INF. The following libraries do not, and their licenses require a notice.

Animal Sniffer     MIT           Copyright (c) 2008, 2009 Kohsuke Kawaguchi and codehaus.org.
ASM                BSD-3-Clause  Copyright (c) 2000-2011 INRIA, France Telecom. All rights reserved.
PCollections       MIT           Copyright (c) 2008, 2022 Harold Cooper and Ran Ari-Gur. All rights reserved.
Protocol Buffers   BSD-3-Clause  Copyright 2008 Google Inc. All rights reserved.
BoringSSL, which   OpenSSL, ISC  Copyright (c) 1998-2011 The OpenSSL Project. Copyright (C) 1995-1998 Eric Young.
is in Conscrypt                  Copyright (c) 2015, Google Inc.

This product includes software developed by the OpenSSL Project for use in the OpenSSL Toolkit, and cryptographic
software written by Eric Young.

Libraries
---------

<#list dependencyMap as entry>
<#assign library = entry.getKey()/>
${library.groupId}:${library.artifactId}:${library.version}
    ${entry.getValue()?join(", ")}<#if library.url??> - ${library.url}</#if>
</#list>
