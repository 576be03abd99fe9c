package io.rollcall.systemtests.frameworks;

class RatisIT extends FrameworkScenarios {
    RatisIT() {
        super(new RatisFramework(), "once");
    }
}
